package dev.cairn.net.ready;

import java.util.ArrayList;
import java.util.List;

/// A child process with a small heap. Fills the heap, frees it, and prints the heap check's result
/// each time.
final class FullHeap {
  private static final int PIECE_BYTES = 4 << 10;
  private static final int PIECES_PER_STEP = 128;

  /// With generational Shenandoah, `System.gc()` can return at the end of a cycle that began before
  /// the call, which frees nothing that was reachable then.
  private static final int COLLECTIONS_MAX = 5;

  private FullHeap() {}

  // The parent test reads the output; the arrays only need to stay reachable.
  @SuppressWarnings({"SystemOut", "ModifiedButNotUsed"})
  public static void main(String[] arguments) {
    var check =
        MachineChecks.all().stream()
            .filter(one -> one.name().equals("heap"))
            .findFirst()
            .orElseThrow();
    System.gc();
    System.out.println(check.look().isReady());
    List<byte[]> kept = new ArrayList<>();
    // A concurrent cycle may change the result, so each step looks once.
    var finding = check.look();
    while (finding.isReady()) {
      for (int i = 0; i < PIECES_PER_STEP; i++) {
        kept.add(new byte[PIECE_BYTES]);
      }
      System.gc();
      finding = check.look();
    }
    System.out.println(finding.message());
    kept.clear();
    for (int i = 0; i < COLLECTIONS_MAX && !finding.isReady(); i++) {
      System.gc();
      finding = check.look();
    }
    System.out.println(finding.isReady());
  }
}
