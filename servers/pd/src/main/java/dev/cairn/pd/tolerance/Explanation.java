package dev.cairn.pd.tolerance;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A reason, and what to do about it.
record Explanation(String reason, String remedy) {
  /// Further items of a list are only counted.
  private static final int LISTED_MAX = 4;

  /// Joins explanations whose reasons are sentences, without repetitions.
  static Explanation join(Collection<Explanation> parts) {
    return new Explanation(join(parts, Explanation::reason), join(parts, Explanation::remedy));
  }

  private static String join(Collection<Explanation> parts, Function<Explanation, String> text) {
    return parts.stream().map(text).distinct().collect(Collectors.joining(" "));
  }

  /// One sentence from an effect, and causes whose reasons are clauses.
  static Explanation because(String effect, List<Explanation> causes) {
    var clauses = causes.stream().map(Explanation::reason).collect(Collectors.joining(", and "));
    return new Explanation(effect + ", because " + clauses + ".", join(causes).remedy);
  }

  /// Such as `a, b or c`.
  static String list(List<String> items, String conjunction) {
    boolean isCut = items.size() > LISTED_MAX + 1;
    int listed = isCut ? LISTED_MAX : items.size() - 1;
    var last = isCut ? (items.size() - listed) + " others" : items.getLast();
    return listed == 0
        ? last
        : String.join(", ", items.subList(0, listed)) + " " + conjunction + " " + last;
  }

  /// Such as `store 1` or `stores 1 and 4`. The servers must be of one kind.
  static String servers(List<Server> servers) {
    var titles = servers.stream().map(Server::title).toList();
    return servers.getFirst().kind().noun()
        + (servers.size() == 1 ? " " : "s ")
        + list(titles, "and");
  }

  /// Such as `1 Region` or `1,200 Regions`.
  static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}
