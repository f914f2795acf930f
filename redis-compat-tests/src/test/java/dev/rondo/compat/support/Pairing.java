package dev.rondo.compat.support;

import dev.rondo.storage.Effort;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** What one run of a test class is about: a server, and a client to see it through. */
public enum Pairing {
  NODE(ServerKind.RONDO),
  CLUSTER(ServerKind.CLUSTER),
  REDIS(ServerKind.REDIS),
  CLUSTER_CLIENT(ServerKind.CLUSTER);

  private final ServerKind server;

  Pairing(ServerKind server) {
    this.server = server;
  }

  ServerKind server() {
    return server;
  }

  ClientKind client() {
    return this == CLUSTER_CLIENT ? ClientKind.CLUSTER : ClientKind.PLAIN;
  }

  /** The pairings that a class's annotations ask for. */
  static final class Provider implements ArgumentsProvider {
    @Override
    public Stream<? extends Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      Class<?> tests = context.getRequiredTestClass();
      OrdinaryPairings fewer = tests.getAnnotation(OrdinaryPairings.class);
      return Stream.of(fewer == null || Effort.IS_FULL ? values() : fewer.value())
          .filter(pairing ->
              pairing != CLUSTER_CLIENT || tests.isAnnotationPresent(ClusterClientsToo.class))
          .map(Arguments::of);
    }
  }
}
