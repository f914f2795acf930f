package dev.rondo.server.command.strings;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The hash function XXH3 with 64 bits and seed 0, from the xxHash specification. DIGEST uses it.
 */
public final class Xxh3 {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long PRIME32_1 = 0x9E3779B1L;
  private static final long PRIME32_2 = 0x85EBCA77L;
  private static final long PRIME32_3 = 0xC2B2AE3DL;
  private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME64_3 = 0x165667B19E3779F9L;
  private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME64_5 = 0x27D4EB2F165667C5L;
  private static final long PRIME_MX1 = 0x165667919E3779F9L;
  private static final long PRIME_MX2 = 0x9FB21C651E98DF25L;

  /** The specification's default secret. All offsets into it are the specification's, too. */
  private static final byte[] SECRET =
      HexFormat.of()
          .parseHex(
              "b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                  + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                  + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                  + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                  + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                  + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");

  private static final int STRIPE_BYTES = 64;
  private static final int STRIPES_A_BLOCK = 16;

  private Xxh3() {}

  /** The hash of these bytes. */
  public static long hash(byte[] input) {
    int length = input.length;
    if (length == 0) {
      return avalancheOfXxh64(word(SECRET, 56) ^ word(SECRET, 64));
    } else if (length <= 3) {
      return upTo3(input);
    } else if (length <= 8) {
      return upTo8(input);
    } else if (length <= 16) {
      return upTo16(input);
    } else if (length <= 128) {
      return upTo128(input);
    }
    return length <= 240 ? upTo240(input) : inStripes(input);
  }

  private static long upTo3(byte[] input) {
    int length = input.length;
    long combined =
        (input[length - 1] & 0xffL)
            | (long) length << 8
            | (input[0] & 0xffL) << 16
            | (input[length >> 1] & 0xffL) << 24;
    return avalancheOfXxh64(combined ^ halfWord(SECRET, 0) ^ halfWord(SECRET, 4));
  }

  private static long upTo8(byte[] input) {
    long combined = halfWord(input, input.length - 4) | halfWord(input, 0) << 32;
    long value = combined ^ word(SECRET, 8) ^ word(SECRET, 16);
    value = (value ^ Long.rotateLeft(value, 49) ^ Long.rotateLeft(value, 24)) * PRIME_MX2;
    value = (value ^ ((value >>> 35) + input.length)) * PRIME_MX2;
    return value ^ (value >>> 28);
  }

  private static long upTo16(byte[] input) {
    long low = word(input, 0) ^ word(SECRET, 24) ^ word(SECRET, 32);
    long high = word(input, input.length - 8) ^ word(SECRET, 40) ^ word(SECRET, 48);
    return avalanche(input.length + Long.reverseBytes(low) + high + fold(low, high));
  }

  private static long upTo128(byte[] input) {
    long sum = input.length * PRIME64_1;
    for (int i = 0; i <= (input.length - 1) / 32; i++) {
      sum += mix(input, 16 * i, 32 * i) + mix(input, input.length - 16 * (i + 1), 32 * i + 16);
    }
    return avalanche(sum);
  }

  private static long upTo240(byte[] input) {
    long sum = input.length * PRIME64_1;
    for (int i = 0; i < 8; i++) {
      sum += mix(input, 16 * i, 16 * i);
    }
    sum = avalanche(sum);
    for (int i = 8; i < input.length / 16; i++) {
      sum += mix(input, 16 * i, 16 * (i - 8) + 3);
    }
    return avalanche(sum + mix(input, input.length - 16, 119));
  }

  private static long inStripes(byte[] input) {
    long[] sums = {
      PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1
    };
    for (int stripe = 0; stripe < (input.length - 1) / STRIPE_BYTES; stripe++) {
      int inBlock = stripe % STRIPES_A_BLOCK;
      accumulate(sums, input, stripe * STRIPE_BYTES, 8 * inBlock);
      if (inBlock == STRIPES_A_BLOCK - 1) {
        scramble(sums);
      }
    }
    accumulate(sums, input, input.length - STRIPE_BYTES, SECRET.length - STRIPE_BYTES - 7);
    long sum = input.length * PRIME64_1;
    for (int i = 0; i < sums.length; i += 2) {
      sum += fold(sums[i] ^ word(SECRET, 11 + 8 * i), sums[i + 1] ^ word(SECRET, 19 + 8 * i));
    }
    return avalanche(sum);
  }

  private static void accumulate(long[] sums, byte[] input, int at, int secretAt) {
    for (int i = 0; i < sums.length; i++) {
      long word = word(input, at + 8 * i);
      long keyed = word ^ word(SECRET, secretAt + 8 * i);
      sums[i ^ 1] += word;
      sums[i] += (keyed & 0xffffffffL) * (keyed >>> 32);
    }
  }

  private static void scramble(long[] sums) {
    for (int i = 0; i < sums.length; i++) {
      long key = word(SECRET, SECRET.length - STRIPE_BYTES + 8 * i);
      sums[i] = (sums[i] ^ (sums[i] >>> 47) ^ key) * PRIME32_1;
    }
  }

  private static long mix(byte[] input, int at, int secretAt) {
    return fold(
        word(input, at) ^ word(SECRET, secretAt), word(input, at + 8) ^ word(SECRET, secretAt + 8));
  }

  /** The two halves of the unsigned 128-bit product, combined by exclusive or. */
  private static long fold(long a, long b) {
    long high = Math.multiplyHigh(a, b) + ((a >> 63) & b) + ((b >> 63) & a);
    return high ^ (a * b);
  }

  private static long avalanche(long value) {
    long mixed = (value ^ (value >>> 37)) * PRIME_MX1;
    return mixed ^ (mixed >>> 32);
  }

  private static long avalancheOfXxh64(long value) {
    long mixed = (value ^ (value >>> 33)) * PRIME64_2;
    mixed = (mixed ^ (mixed >>> 29)) * PRIME64_3;
    return mixed ^ (mixed >>> 32);
  }

  private static long word(byte[] bytes, int at) {
    return (long) LONGS.get(bytes, at);
  }

  private static long halfWord(byte[] bytes, int at) {
    return Integer.toUnsignedLong((int) INTS.get(bytes, at));
  }
}
