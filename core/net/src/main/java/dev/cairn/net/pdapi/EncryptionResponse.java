package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import java.util.List;

/// `GET /encryption` of a PD member or a store. With `?summary`, it says nothing of files.
///
/// @param masterKey its name in the settings; empty without encryption
/// @param kmsKeyArn the key in KMS that the data needs; empty without KMS
public record EncryptionResponse(
    @MayBeAbsent String member,
    @MayBeAbsent String method,
    @MayBeAbsent String masterKey,
    @MayBeAbsent String kmsKeyArn,
    @MayBeAbsent List<DataKey> keys,
    @MayBeAbsent long unencryptedBytes) {
  public static final String ROUTE = "/encryption";
  public static final String SUMMARY_ROUTE = ROUTE + "?summary";

  public record DataKey(
      String id, String method, String created, boolean current, long files, long bytes) {}
}
