package dev.rondo.server.session;

import dev.rondo.resp.HeapUse;
import dev.rondo.resp.PayloadBudget;

/**
 * What one holder, such as a connection's requests, has in the {@link ClientMemory}. One thread at
 * a time may use it.
 */
public final class Charge implements PayloadBudget, HeapUse, AutoCloseable {
  /**
   * How far the account may differ from a charge. A client with a few small requests therefore
   * writes nothing that other threads share.
   */
  public static final long UNCOUNTED_BYTES = 8 << 10;

  private final ClientMemory account;
  private final boolean isState;
  private long bytes;

  /** What the account knows of. */
  private long countedBytes;

  private boolean isClosed;

  Charge(ClientMemory account, boolean isState) {
    this.account = account;
    this.isState = isState;
  }

  @Override
  public boolean tryReserve(long more) {
    long missing = bytes + more - countedBytes;
    if (missing > 0 && !isClosed) {
      if (!account.tryAdd(missing, bytes + more, isState)) {
        return false;
      }
      countedBytes += missing;
    }
    bytes += more;
    return true;
  }

  /** Adds memory even if there is no room. The caller bounds it. */
  public void add(long more) {
    bytes += more;
    if (bytes - countedBytes > UNCOUNTED_BYTES) {
      count();
    }
  }

  @Override
  public void release(long less) {
    bytes -= less;
    if (countedBytes - bytes > (bytes == 0 ? 0 : UNCOUNTED_BYTES)) {
      count();
    }
  }

  @Override
  public void requireRoom() {
    account.requireRoom();
  }

  @Override
  public void requireRoom(byte[] array) {
    account.requireRoom(array);
  }

  @Override
  public void begin(byte[] array) {
    add(account.bytesOfArray(array.length));
  }

  @Override
  public void end(byte[] array) {
    release(account.bytesOfArray(array.length));
  }

  private void count() {
    if (!isClosed) {
      account.add(bytes - countedBytes, isState);
      countedBytes = bytes;
    }
  }

  /** The memory of this holder. Other threads may see an earlier value. */
  public long bytes() {
    return bytes;
  }

  /** Releases everything. Later changes are not counted, so that no charge outlives its holder. */
  @Override
  public void close() {
    if (countedBytes != 0) {
      account.add(-countedBytes, isState);
      countedBytes = 0;
    }
    isClosed = true;
  }
}
