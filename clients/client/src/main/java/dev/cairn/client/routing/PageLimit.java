package dev.cairn.client.routing;

/// How many pairs one scan or series of batch gets asks for at once.
///
/// The sizes of earlier pairs only give an estimate. What bounds a response is its [limit in
/// bytes][#responseBytesMax], beyond which the store refuses the request. For one thread at a time.
public final class PageLimit {
  /// The size that a page should have.
  public static final int TARGET_BYTES = 2 << 20;

  /// The limit for the smallest pairs.
  public static final int PAIRS_MAX = 8_192;

  /// Leaves a full page room for one value of 8 MiB, so that a rare large value costs no refusal.
  private static final int RESPONSE_BYTES_MAX = 12 << 20;

  private static final int GROWTH = 4;
  private static final int DIVISOR = 8;

  private int pairs = PAIRS_MAX;

  PageLimit() {}

  /// The limit of a response with up to this many pairs. 0, for that of the store, if there can be
  /// no smaller request.
  static int responseBytesMax(int pairs) {
    return pairs > 1 ? RESPONSE_BYTES_MAX : 0;
  }

  int pairs() {
    return pairs;
  }

  /// Takes the pairs of a response, and their size.
  void onPage(int count, long bytes) {
    if (count > 0) {
      long fitting = Math.max(1, (long) TARGET_BYTES * count / (bytes + 1));
      pairs = (int) Math.min(fitting, Math.min(PAIRS_MAX, GROWTH * pairs));
    }
  }

  /// Takes the pairs of a request whose response was too large.
  void onTooLarge(int requested) {
    pairs = Math.max(1, requested / DIVISOR);
  }
}
