package dev.rondo.examples.social;

import io.lettuce.core.RedisCommandExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.data.redis.RedisSystemException;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Simulates the worst failover: each command of a web request is executed, but its reply is {@code
 * TIMEOUT}, and only its retry succeeds. A real failover hits one command, and which is chance.
 */
final class Timeouts implements BeanPostProcessor {
  private final AtomicInteger count = new AtomicInteger();
  private final ThreadLocal<Boolean> isRetry = ThreadLocal.withInitial(() -> false);
  private volatile boolean started;

  void start() {
    count.set(0);
    started = true;
  }

  /** Returns how many commands got {@code TIMEOUT}. */
  int stop() {
    started = false;
    return count.get();
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    return bean instanceof RedisConnectionFactory ? proxy(bean, true) : bean;
  }

  private Object proxy(Object target, boolean ofClass) {
    ProxyFactory proxy = new ProxyFactory(target);
    proxy.setProxyTargetClass(ofClass);
    proxy.addAdvice((MethodInterceptor) this::intercept);
    return proxy.getProxy();
  }

  private Object intercept(MethodInvocation call) throws Throwable {
    Object result = call.proceed();
    if (!started || !Thread.currentThread().getName().startsWith("http-")) {
      return result;
    }
    String method = call.getMethod().getName();
    if (method.equals("getConnection") || method.endsWith("Commands")) {
      return proxy(result, false);
    }
    // unlike close() or isPipelined(), each command names a key
    if (call.getArguments().length > 0) {
      boolean first = !isRetry.get();
      isRetry.set(first);
      if (first) {
        count.incrementAndGet();
        throw new RedisSystemException(
            "Error in execution", new RedisCommandExecutionException("TIMEOUT simulated"));
      }
    }
    return result;
  }
}
