package dev.rondo.server.command.geo;

/** The search commands, which differ in the positions of their arguments. */
enum GeoForm {
  /** {@code key longitude latitude radius unit [options]}. */
  GEORADIUS(1, 6),
  GEORADIUS_RO(1, 6),
  /** {@code key member radius unit [options]}. */
  GEORADIUSBYMEMBER(1, 5),
  GEORADIUSBYMEMBER_RO(1, 5),
  /** {@code key options}: centre and shape are among them. */
  GEOSEARCH(1, 2),
  /** {@code target key options}. */
  GEOSEARCHSTORE(2, 3);

  private final int source;
  private final int options;

  /**
   * @param source the position of the sorted set's key
   * @param options where the options begin
   */
  GeoForm(int source, int options) {
    this.source = source;
    this.options = options;
  }

  /** The position of the sorted set's key. */
  int source() {
    return source;
  }

  /** Where the options begin. */
  int options() {
    return options;
  }

  boolean isSearch() {
    return this == GEOSEARCH || this == GEOSEARCHSTORE;
  }

  /** Whether STORE and STOREDIST with a key are among the options. */
  boolean mayStore() {
    return this == GEORADIUS || this == GEORADIUSBYMEMBER;
  }
}
