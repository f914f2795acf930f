package dev.rondo.server.admin.metrics;

import dev.rondo.server.edge.tls.TlsReport;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** When the certificates for TLS expire, as meters. */
public final class TlsMeters {
  private TlsMeters() {}

  /** Registers the meters of a node that uses TLS. */
  public static void bind(MeterRegistry registry, Supplier<TlsReport> certificates) {
    bind(registry, "server", () -> certificates.get().server());
    bind(registry, "client", () -> certificates.get().client());
    bind(registry, "authority", () -> certificates.get().authority());
  }

  private static void bind(
      MeterRegistry registry, String role, Supplier<TlsReport.@Nullable Certificate> certificate) {
    Function<TlsReport.@Nullable Certificate, Double> expiry =
        found -> found == null ? Double.NaN : found.expiry().getEpochSecond();
    Gauge.builder("rondo.tls.certificate.expiry", () -> expiry.apply(certificate.get()))
        .tag("certificate", role)
        .baseUnit("seconds")
        .description("When the certificate expires, in seconds since 1970.")
        .strongReference(true)
        .register(registry);
  }
}
