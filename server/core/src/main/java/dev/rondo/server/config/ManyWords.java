package dev.rondo.server.config;

/** The type of a value that is made of several words. */
public abstract class ManyWords<T> implements ValueType<T> {
  private final String allowed;

  /**
   * @param allowed see {@link ValueType#allowed}
   */
  protected ManyWords(String allowed) {
    this.allowed = allowed;
  }

  @Override
  public final boolean takesManyWords() {
    return true;
  }

  @Override
  public final String allowed() {
    return allowed;
  }
}
