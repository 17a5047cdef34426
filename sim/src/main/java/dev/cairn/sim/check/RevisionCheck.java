package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks etcd revisions: none is assigned twice, and a request never sees a lower revision than
/// one that completed before it began.
public final class RevisionCheck {
  private RevisionCheck() {}

  /// A revision's change to one key. An empty `value` is a deletion.
  public record Change(long revision, String key, Optional<String> value) {
    String place() {
      return revision + " " + key;
    }

    @Override
    public String toString() {
      return "revision %d: %s is %s".formatted(revision, key, value.orElse("deleted"));
    }
  }

  /// One response. Times are nanoseconds of one shared clock.
  ///
  /// @param revision the revision in the response header
  /// @param made whether this request created that revision
  /// @param shown the changes that the response reveals
  public record Answer(
      int client, long asked, long answered, long revision, boolean made, List<Change> shown) {
    public Answer {
      shown = List.copyOf(shown);
    }
  }

  private record Told(Change change, Answer by) {}

  /// Returns an anomaly for the first two responses that conflict.
  public static Optional<Complaint> complain(List<Answer> answers) {
    return givenTwice(answers).or(() -> fallen(answers));
  }

  private static Optional<Complaint> givenTwice(List<Answer> answers) {
    var makers = new HashMap<Long, Answer>();
    var places = new HashMap<String, Told>();
    for (var answer : answers) {
      var other = answer.made() ? makers.putIfAbsent(answer.revision(), answer) : null;
      for (var change : answer.shown()) {
        var known = places.putIfAbsent(change.place(), new Told(change, answer));
        if (known != null && !known.change().equals(change)) {
          other = known.by();
        }
      }
      if (other != null) {
        return complain("a revision is assigned once", other, answer);
      }
    }
    return Optional.empty();
  }

  private static Optional<Complaint> fallen(List<Answer> answers) {
    var byQuestion = new ArrayList<>(answers);
    byQuestion.sort(Comparator.comparingLong(Answer::asked));
    var byAnswer = new ArrayList<>(answers);
    byAnswer.sort(Comparator.comparingLong(Answer::answered));
    int heard = 0;
    @Nullable Answer newest = null;
    for (var answer : byQuestion) {
      while (byAnswer.get(heard).answered() < answer.asked()) {
        var earlier = byAnswer.get(heard++);
        newest = newest == null || earlier.revision() > newest.revision() ? earlier : newest;
      }
      if (newest != null && answer.revision() < newest.revision() + (answer.made() ? 1 : 0)) {
        return complain("revisions increase", newest, answer);
      }
    }
    return Optional.empty();
  }

  private static Optional<Complaint> complain(String law, Answer one, Answer other) {
    return Optional.of(
        new Complaint(
            law,
            "revisions %d and %d contradict each other".formatted(one.revision(), other.revision()),
            List.of(one.toString(), other.toString())));
  }
}
