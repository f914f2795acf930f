package dev.rondo.compat.support;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Stops the reused cluster and the shared servers when their thread goes on to other classes,
 * because idle nodes take CPU time. JUnit finds this class in {@code META-INF/services}.
 */
public final class StopIdleServers implements BeforeAllCallback {

  private volatile Thread user;

  @Override
  public void beforeAll(ExtensionContext context) {
    Class<?> tests = context.getRequiredTestClass();
    if (tests.isAnnotationPresent(ReusesCluster.class)) {
      user = Thread.currentThread();
    } else if (tests.isAnnotationPresent(SharesServers.class)) {
      user = Thread.currentThread();
      ReusedCluster.stop();
    } else if (Thread.currentThread().equals(user)) {
      ReusedCluster.stop();
      SharedServers.of(context).close();
    }
  }
}
