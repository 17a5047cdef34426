package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.function.string.StringFunctions.mapping;
import static dev.cairn.coprocessor.function.string.StringFunctions.measuring;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32;
import kvproto.tipb.ScalarFuncSig;

/// CRC32, MD5, SHA1 and SHA2.
final class HashFunctions {
  private HashFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.CRC32, call -> measuring(call, HashFunctions::crc32));
    table.add(ScalarFuncSig.MD5, call -> mapping(call, data -> digest("MD5", data)));
    table.add(ScalarFuncSig.SHA1, call -> mapping(call, data -> digest("SHA-1", data)));
    table.add(
        ScalarFuncSig.SHA2, call -> call.expect(STRING, STRING, INT).eager(HashFunctions::sha2));
  }

  private static long crc32(byte[] data) {
    var crc = new CRC32();
    crc.update(data);
    return crc.getValue();
  }

  /// The result is NULL for a length that SHA-2 does not have.
  private static void sha2(Row row) {
    long bits = row.integer(1) == 0 ? 256 : row.integer(1);
    if (bits == 224 || bits == 256 || bits == 384 || bits == 512) {
      row.setBytes(digest("SHA-" + bits, row.bytes(0)));
    }
  }

  private static byte[] digest(String algorithm, byte[] data) {
    try {
      var digest = MessageDigest.getInstance(algorithm).digest(data);
      return HexFormat.of().formatHex(digest).getBytes(US_ASCII);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks " + algorithm, e);
    }
  }
}
