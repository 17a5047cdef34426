package dev.cairn.coprocessor.function.regexp;

import dev.cairn.coprocessor.collation.Unicode15;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The character classes that a pattern can name. The sets must not be changed.
final class NamedClasses {
  /// The short and long name of each general category, by its number in [Character#getType(int)].
  private static final List<String> CATEGORIES =
      List.of(
          """
          cn:unassigned lu:uppercaseletter ll:lowercaseletter lt:titlecaseletter \
          lm:modifierletter lo:otherletter mn:nonspacingmark me:enclosingmark mc:spacingmark \
          nd:decimalnumber nl:letternumber no:othernumber zs:spaceseparator zl:lineseparator \
          zp:paragraphseparator cc:control cf:format unused co:privateuse cs:surrogate \
          pd:dashpunctuation ps:openpunctuation pe:closepunctuation pc:connectorpunctuation \
          po:otherpunctuation sm:mathsymbol sc:currencysymbol sk:modifiersymbol so:othersymbol \
          pi:initialpunctuation pf:finalpunctuation\
          """
              .split(" ", -1));

  private static final Map<String, CodePointSet> UNICODE_CLASSES = new ConcurrentHashMap<>();

  private NamedClasses() {}

  /// `\d`, `\s` or `\w`, by its letter.
  static @Nullable CodePointSet perl(int letter) {
    return switch (letter) {
      case 'd', 'D' -> posix("digit");
      case 's', 'S' -> CodePointSet.ofRanges("\t\n\f\r  ");
      case 'w', 'W' -> posix("word");
      default -> null;
    };
  }

  /// `[:name:]`.
  static @Nullable CodePointSet posix(String name) {
    var bounds =
        switch (name) {
          case "alnum" -> "09AZaz";
          case "alpha" -> "AZaz";
          case "ascii" -> "\0\177";
          case "blank" -> "\t\t  ";
          case "cntrl" -> "\0\037\177\177";
          case "digit" -> "09";
          case "graph" -> "!~";
          case "lower" -> "az";
          case "print" -> " ~";
          case "punct" -> "!/:@[`{~";
          case "space" -> "\t\r  ";
          case "upper" -> "AZ";
          case "word" -> "09AZ__az";
          case "xdigit" -> "09AFaf";
          default -> "";
        };
    return bounds.isEmpty() ? null : CodePointSet.ofRanges(bounds);
  }

  /// `\p{name}`: a general category or a script. Case, spaces, `-` and `_` do not count.
  static @Nullable CodePointSet unicode(String name) {
    var key = normalize(name);
    var members = members(key);
    if (members == null) {
      return null;
    }
    var set = UNICODE_CLASSES.computeIfAbsent(key, _ -> CodePointSet.matching(members));
    return set.isEmpty() ? null : set;
  }

  /// Whether ignoring case extends `\p{name}`. Go exempts the class of cased letters.
  static boolean foldsCase(String name) {
    return !List.of("lc", "casedletter").contains(normalize(name));
  }

  private static String normalize(String name) {
    return name.replaceAll("[ _-]", "").toLowerCase(Locale.ROOT);
  }

  private static @Nullable IntPredicate members(String name) {
    return switch (name) {
      case "any" -> _ -> true;
      case "ascii" -> c -> c < 0x80;
      case "assigned" -> c -> Unicode15.type(c) != Character.UNASSIGNED;
      case "lc", "casedletter" -> categories(entry -> entry.matches("l[ult]:.*"));
      case "l", "letter" -> categories(entry -> entry.startsWith("l"));
      case "m", "mark", "combiningmark" -> categories(entry -> entry.startsWith("m"));
      case "n", "number" -> categories(entry -> entry.startsWith("n"));
      case "p", "punctuation", "punct" -> categories(entry -> entry.startsWith("p"));
      case "s", "symbol" -> categories(entry -> entry.startsWith("s"));
      case "z", "separator" -> categories(entry -> entry.startsWith("z"));
      case "c", "other" -> categories(entry -> entry.startsWith("c"));
      case "cntrl" -> members("cc");
      case "digit" -> members("nd");
      default -> {
        var category =
            categories(entry -> entry.startsWith(name + ":") || entry.endsWith(":" + name));
        yield category != null ? category : script(name);
      }
    };
  }

  private static @Nullable IntPredicate categories(Predicate<String> chosen) {
    int types =
        IntStream.range(0, CATEGORIES.size())
            .filter(type -> chosen.test(CATEGORIES.get(type)))
            .map(type -> 1 << type)
            .sum();
    return types == 0 ? null : c -> (types >> Unicode15.type(c) & 1) != 0;
  }

  /// As in TiDB, a script whose name has several words is not found.
  private static @Nullable IntPredicate script(String name) {
    for (var script : Character.UnicodeScript.values()) {
      if (script != Character.UnicodeScript.UNKNOWN && script.name().equalsIgnoreCase(name)) {
        return c -> Unicode15.script(c) == script;
      }
    }
    return null;
  }
}
