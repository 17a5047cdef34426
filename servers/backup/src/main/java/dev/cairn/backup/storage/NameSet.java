package dev.cairn.backup.storage;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// A set of object names that is small if many differ only in a final number, as the files of one
/// segment do. It has one entry for up to 64 of those. Not thread-safe.
public final class NameSet {
  private static final int DIGITS_MAX = 9;

  /// A bit for each number, by the name whose number is that of bit 0.
  private final Map<String, Long> groups = new HashMap<>();

  /// The names of all objects below `directory`.
  public static NameSet list(ExternalStorage storage, String directory) {
    var names = new NameSet();
    storage.forEachName(directory, names::add);
    return names;
  }

  void add(String name) {
    int bit = bitOf(name);
    groups.merge(renumber(name, -bit), 1L << bit, (one, other) -> one | other);
  }

  public boolean contains(String name) {
    int bit = bitOf(name);
    return (groups.getOrDefault(renumber(name, -bit), 0L) & (1L << bit)) != 0;
  }

  /// Returns whether the set had the name.
  public boolean remove(String name) {
    int bit = bitOf(name);
    var group = renumber(name, -bit);
    long bits = groups.getOrDefault(group, 0L);
    groups.replace(group, bits & ~(1L << bit));
    return (bits & (1L << bit)) != 0;
  }

  /// In no particular order.
  public void forEach(Consumer<String> action) {
    groups.forEach((group, bits) -> {
      for (long left = bits; left != 0; left &= left - 1) {
        action.accept(renumber(group, Long.numberOfTrailingZeros(left)));
      }
    });
  }

  private static int bitOf(String name) {
    return numberOf(name) % Long.SIZE;
  }

  private static String renumber(String name, int change) {
    return change == 0
        ? name
        : name.substring(0, name.lastIndexOf('-') + 1) + (numberOf(name) + change);
  }

  /// What follows the last hyphen; 0 unless that is a number without leading zeros.
  private static int numberOf(String name) {
    int start = name.lastIndexOf('-') + 1;
    if (name.length() - start > DIGITS_MAX || name.startsWith("0", start)) {
      return 0;
    }
    int number = 0;
    for (int at = start; at < name.length(); at++) {
      char digit = name.charAt(at);
      if (digit < '0' || digit > '9') {
        return 0;
      }
      number = number * 10 + (digit - '0');
    }
    return number;
  }
}
