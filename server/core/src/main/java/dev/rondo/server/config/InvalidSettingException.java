package dev.rondo.server.config;

/**
 * An invalid value for a setting. The message gives the reason, in Redis's wording if it has one.
 */
public final class InvalidSettingException extends Exception {
  private static final long serialVersionUID = 1L;

  InvalidSettingException(String reason) {
    super(reason);
  }
}
