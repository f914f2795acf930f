package dev.rondo.compat.support;

import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Servers for the test classes that need no options of their own. Each is started when it is first
 * needed, and stopped after the last of these classes. Tests must leave its settings as they were,
 * and share its data.
 */
public final class SharedServers implements AutoCloseable {
  private final Map<ServerKind, RedisUnderTest> servers = new EnumMap<>(ServerKind.class);

  private SharedServers() {}

  static SharedServers of(ExtensionContext context) {
    return context
        .getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedServers.class))
        .computeIfAbsent(SharedServers.class, _ -> new SharedServers(), SharedServers.class);
  }

  /** The server of a kind. Only this object closes it. */
  public synchronized RedisUnderTest get(ServerKind kind) {
    return servers.computeIfAbsent(kind, ServerKind::start);
  }

  /** Whether a server is a shared one. */
  synchronized boolean is(RedisUnderTest server) {
    return servers.containsValue(server);
  }

  @Override
  public synchronized void close() {
    servers.values().forEach(RedisUnderTest::close);
    servers.clear();
  }

  /** Gives it to test methods and life-cycle methods that have a parameter of its type. */
  public static final class Resolver implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == SharedServers.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return of(context);
    }
  }
}
