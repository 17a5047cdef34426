package dev.cairn.pd.replica;

/// Receives this member's leadership changes. Both methods run on one thread, which they may block;
/// for each term, [#begin] comes before [#end].
public interface Office {
  /// This member is the leader and has applied all entries of earlier terms.
  void begin(Tenure tenure);

  /// This member is no longer the leader.
  void end();
}
