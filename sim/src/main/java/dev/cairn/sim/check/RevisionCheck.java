package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Whether a map in which every change has a revision counts as it should: no revision is given
/// twice, and whoever asks after another was answered finds the map at least as far.
public final class RevisionCheck {
  private RevisionCheck() {}

  /// What a revision did to one key.
  ///
  /// @param value what was put; empty: the key was deleted
  public record Change(long revision, String key, Optional<String> value) {
    String place() {
      return revision + " " + key;
    }

    @Override
    public String toString() {
      return "revision %d: %s is %s".formatted(revision, key, value.orElse("deleted"));
    }
  }

  /// One answer.
  ///
  /// @param client who got it
  /// @param asked when, in nanoseconds of one clock
  /// @param answered when, in nanoseconds of the same clock
  /// @param revision where the map stood
  /// @param made whether that revision is the request's own
  /// @param shown the changes it tells of
  public record Answer(
      int client, long asked, long answered, long revision, boolean made, List<Change> shown) {
    /// Copies the list.
    public Answer {
      shown = List.copyOf(shown);
    }
  }

  private record Told(Change change, Answer by) {}

  /// The first answers that break the law.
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
        return complain("a revision is given once", other, answer);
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
        return complain("revisions rise", newest, answer);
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
