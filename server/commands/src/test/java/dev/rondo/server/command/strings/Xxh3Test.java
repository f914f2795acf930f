package dev.rondo.server.command.strings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The digests are those that Redis 8.8 answers, at the ends of each range of lengths. */
final class Xxh3Test {
  @ParameterizedTest
  @CsvSource({
    "0, 2d06800538d394c2",
    "1, e12ef9d2eb86ceeb",
    "2, 71470e6b39ce0012",
    "3, aba54368a36859b7",
    "4, 63e53b2154da82c7",
    "8, 75894e0dadee70f6",
    "9, c21f71e09db212d9",
    "16, 3aeea405ef49ab2c",
    "17, 9810c9a1e38ac419",
    "32, 8cff5a2a8af67030",
    "33, c1109e24b500082d",
    "64, e435a910f89598d5",
    "65, a8152f412a727b78",
    "96, 08cfe42f6fd77436",
    "97, 8c965f5b4129b0bd",
    "128, f51c390b29ffc01c",
    "129, 625ef5ac0d721476",
    "143, 45855e796b7eae21",
    "144, c18af7847010af9d",
    "240, 6aa03e72720ec2a5",
    "241, 55b1fd1ce32fdfce",
    "256, 64f9f6a533ff91f1",
    "1024, 62da91fc64dfce20",
    "1025, 4a5e93c9ccd4531e",
    "1088, ca9c6c125a81821b",
    "2048, 57064197dc61edf5",
    "2049, bcdb79889d1cd70f",
    "100000, 255abe78d05bcd8b"
  })
  void hashesAsRedisDoes(int length, String digest) {
    byte[] input = new byte[length];
    for (int i = 0; i < length; i++) {
      input[i] = (byte) ((i * 131 + length) % 251);
    }
    assertThat(Condition.digestOf(input)).isEqualTo(digest);
  }
}
