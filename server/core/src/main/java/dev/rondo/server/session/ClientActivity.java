package dev.rondo.server.session;

/**
 * When a client was active, and how much it sent and received. Any thread may read the values:
 * these are statistics, so a stale value is harmless.
 */
public final class ClientActivity {
  private final long createdMillis;
  private long lastInteractionMillis;
  private String lastCommand = "NULL";
  private long commands;
  private long inputBytes;
  private long outputBytes;

  ClientActivity(long nowMillis) {
    this.createdMillis = nowMillis;
    this.lastInteractionMillis = nowMillis;
  }

  /** When the client connected, milliseconds since 1970. */
  public long createdMillis() {
    return createdMillis;
  }

  /**
   * When the client last sent a command or a part of one, or read a reply; milliseconds since 1970.
   */
  public long lastInteractionMillis() {
    return lastInteractionMillis;
  }

  /** Records that a command has arrived. */
  public void started(String commandName) {
    if (!commandName.equals(lastCommand)) { // the collector makes the store cost more than the test
      lastCommand = commandName;
    }
    commands++;
  }

  /** Resets the idle time: bytes were received or sent, or commands run. */
  public void active(long nowMillis) {
    lastInteractionMillis = nowMillis;
  }

  /** The full name of the last command, {@code "NULL"} before the first. */
  public String lastCommand() {
    return lastCommand;
  }

  /** How many commands the client has sent. */
  public long commands() {
    return commands;
  }

  public void countInput(long bytes) {
    inputBytes += bytes;
  }

  public void countOutput(long bytes) {
    outputBytes += bytes;
  }

  /** Bytes received from the client. */
  public long inputBytes() {
    return inputBytes;
  }

  /** Bytes sent to the client. */
  public long outputBytes() {
    return outputBytes;
  }
}
