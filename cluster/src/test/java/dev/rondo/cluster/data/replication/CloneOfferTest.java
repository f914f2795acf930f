package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.entry.UnloadedElements;
import dev.rondo.storage.version.RowVersion;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class CloneOfferTest {

  @Test
  void bytesAreFixed() {
    CloneOffer offer =
        new CloneOffer(
            9,
            new Entry(
                DataType.LIST,
                RowVersion.EMPTY.advance(1, 7),
                Entry.NO_EXPIRY,
                0,
                5,
                new UnloadedElements(7, Entry.NO_EXPIRY, 0, 100)));
    String hex =
        "83"
            + "0000000000000009"
            + "82"
            + "030200"
            + "0564"
            + "01000000000000000107"
            + "0000000000000007";

    assertThat(HexFormat.of().formatHex(offer.encode())).isEqualTo(hex);
    assertThat(CloneOffer.decode(HexFormat.of().parseHex(hex))).isEqualTo(offer);
    assertThat(CloneOffer.decode(OfferCodec.encode(offer.version()))).isNull();
  }
}
