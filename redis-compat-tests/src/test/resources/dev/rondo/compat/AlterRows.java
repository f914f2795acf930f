import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Changes rows of a node that does not run: of the keys {@code k0, k1, ...} it removes every second
 * and gives the others a version that no node has written. Run as a source file, on the server's
 * own jars; arguments: the data directory, and how many keys.
 */
final class AlterRows {
  public static void main(String[] arguments) {
    StoreSettings settings =
        new StoreSettings(
            Path.of(arguments[0]), 16, StoreSettings.Fsync.ALWAYS, 1 << 20, 8 << 20, 0, 2);
    try (DiskStore store =
        DiskStore.open(
            settings,
            InstantSource.system(),
            new SplittableRandom(),
            ExpiryRules.NONE,
            OnLoss.REFUSE)) {
      store.pauseExpiry(true);
      for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
        alter(store, new Key(0, ("k" + i).getBytes(StandardCharsets.UTF_8)), i % 2 == 0);
      }
    }
  }

  private static void alter(DiskStore store, Key key, boolean removes) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Mutation<Boolean> mutation =
        stored -> {
          if (stored == null) {
            throw new IllegalStateException("there is no " + key);
          }
          Entry strange =
              new Entry(
                  DataType.STRING,
                  RowVersion.EMPTY.advance(99, 7),
                  Entry.NO_EXPIRY,
                  0,
                  SingleElement.of(new Dot(99, 7, 7), new byte[] {'?'}));
          return removes ? Mutation.Outcome.purge(true) : Mutation.Outcome.put(true, strange);
        };
    store.mutate(
        key,
        mutation,
        new Completion<>() {
          @Override
          public void success(Boolean value) {
            done.complete(value);
          }

          @Override
          public void failure(Throwable cause) {
            done.completeExceptionally(cause);
          }
        });
    done.join();
  }
}
