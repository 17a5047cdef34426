package dev.cairn.engine.replicated;

/// The Region epoch, which versions a Region's metadata.
///
/// @param confVer increases with every conf change
/// @param version increases with every split and merge
public record Epoch(long confVer, long version) {
  /// Whether `other` is newer in either part.
  public boolean isOlderThan(Epoch other) {
    return confVer < other.confVer || version < other.version;
  }

  @Override
  public String toString() {
    return confVer + "/" + version;
  }
}
