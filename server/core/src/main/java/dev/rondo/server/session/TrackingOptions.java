package dev.rondo.server.session;

import java.util.List;

/**
 * What CLIENT TRACKING ON asked for (Redis command page CLIENT TRACKING).
 *
 * @param redirect the id of the client that gets the invalidations; 0 for the client itself
 * @param broadcast BCAST: track all keys with one of the prefixes, read or not
 * @param optIn OPTIN: only what is read after CLIENT CACHING YES
 * @param optOut OPTOUT: not what is read after CLIENT CACHING NO
 * @param noLoop NOLOOP: no invalidations for the client's own changes
 * @param prefixes of BCAST, as text of one character per byte; one empty prefix for all keys
 */
public record TrackingOptions(
    long redirect,
    boolean broadcast,
    boolean optIn,
    boolean optOut,
    boolean noLoop,
    List<String> prefixes) {
  public TrackingOptions {
    prefixes = List.copyOf(prefixes);
  }

  /**
   * Whether a command's reads are remembered.
   *
   * @param cachingGiven whether CLIENT CACHING came right before it
   */
  public boolean remembers(boolean cachingGiven) {
    return !broadcast && (!optIn || cachingGiven) && !(optOut && cachingGiven);
  }
}
