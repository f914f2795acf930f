package dev.rondo.compat.support;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** Adds the end of the server's output to a failure of a test that it served. */
final class ShowServerOutput implements TestExecutionExceptionHandler {

  private static final int MAX_BYTES = 8_192;

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    Optional<RedisUnderTest> server =
        context
            .getTestInstance()
            .filter(AgainstEachServer.class::isInstance)
            .flatMap(test -> ((AgainstEachServer) test).startedServer());
    if (server.isPresent() && !(failure instanceof TestAbortedException)) {
      RedisUnderTest its = server.get();
      failure.addSuppressed(
          new ServerOutput(
              its + (its.isAlive() ? "" : " is dead") + "\n" + its.outputTail(MAX_BYTES)));
    }
    throw failure;
  }
}
