package dev.cairn.tools.undo;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Batches;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.tools.undo.DifferenceWriter.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Changes a range from one state to another, in batches of bounded size. Blocking.
///
/// @param missingOnly whether to leave the keys that exist at the start as they are
/// @param doneThrough the keys up to this one are left out; empty for none
public record Undo(
    RangeState atStart, RangeState wanted, boolean missingOnly, ByteString doneThrough) {
  /// Receives the number of differences in each finished batch, their size and the last key.
  public interface Progress {
    void advance(long keys, long bytes, ByteString lastKey);
  }

  /// What [#apply] would write if no key were written after the start.
  public KeyCounts count() {
    var counts = new KeyCounts();
    forEachBatch(batch -> batch.forEach(one -> counts.add(one, Outcome.WRITTEN)));
    return counts;
  }

  /// Writes the differences. It repeats a batch that fails as often as `client` allows.
  public KeyCounts apply(CairnClient client, DifferenceWriter writer, Progress progress) {
    var counts = new KeyCounts();
    forEachBatch(batch -> {
      var outcomes = client.retry(() -> writeOnce(writer, batch));
      for (int i = 0; i < batch.size(); i++) {
        counts.add(batch.get(i), outcomes.get(i));
      }
      progress.advance(
          batch.size(), batch.stream().mapToLong(Difference::bytes).sum(), batch.getLast().key());
    });
    return counts;
  }

  private static List<Outcome> writeOnce(DifferenceWriter writer, List<Difference> batch) {
    try {
      return writer.write(batch);
    } catch (UndeterminedException e) {
      // A repetition is safe whether or not the write took effect.
      throw new UnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  private boolean isSelected(Difference difference) {
    return !Objects.equals(difference.atStart(), difference.wanted())
        && (!missingOnly || difference.kind() == Difference.Kind.RESTORE)
        && ByteString.unsignedLexicographicalComparator().compare(difference.key(), doneThrough)
            > 0;
  }

  private void forEachBatch(Consumer<List<Difference>> action) {
    try (var later = atStart.pairs();
        var earlier = wanted.pairs()) {
      var all =
          Iterators.transform(
              new KeyJoin(later.iterator(), earlier.iterator()),
              row -> new Difference(row.key(), row.left(), row.right()));
      Batches.of(Iterators.filter(all, this::isSelected), Difference::bytes).forEach(action);
    }
  }
}
