package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.request.quorum.RequestSettings;

/** Variants of the default settings of requests. */
public final class TestSettings {
  private TestSettings() {}

  public static RequestSettings of(boolean sloppy, int busyWrites) {
    RequestSettings usual = RequestSettings.DEFAULT;
    return new RequestSettings(
        usual.requestTimeoutMillis(),
        sloppy,
        usual.hedgePercent(),
        usual.retryPercent(),
        usual.inFlight(),
        busyWrites);
  }
}
