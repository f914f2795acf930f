package dev.rondo.server.metadata;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Keeps encoded metadata in memory; it outlives the {@link Metadata} that uses it. */
public final class MemoryDisk implements Metadata.Disk {
  private byte[] saved = MetadataCodec.encode(Items.EMPTY);
  private int saves;
  private boolean isFull;

  @Override
  public Items load() {
    return MetadataCodec.decode(saved);
  }

  @Override
  public void save(Items items) {
    if (isFull) {
      throw new UncheckedIOException(new IOException("no space"));
    }
    saved = MetadataCodec.encode(items);
    saves++;
  }

  public int saves() {
    return saves;
  }

  void fill() {
    isFull = true;
  }
}
