package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.OmitNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `GET /admin/unsafe/remove-failed-stores/plan`. Keys are in hexadecimal.
///
/// @param awaited the surviving stores that have yet to report
/// @param regions null until there is a plan, as is `empty`
/// @param empty the ranges without a surviving replica
public record UnsafeRecoveryResponse(
    String state,
    List<Long> stores,
    List<Long> awaited,
    List<String> done,
    @OmitNull @Nullable List<Survivor> regions,
    @OmitNull @Nullable List<Range> empty) {
  /// A Region, and the replica from which it continues.
  public record Survivor(
      String startKey,
      String endKey,
      long id,
      long storeId,
      long lastTerm,
      long lastIndex,
      String what) {}

  public record Range(String startKey, String endKey) {}
}
