package dev.cairn.coprocessor.collation;

/// Character properties as of Unicode 15.0, which TiDB has, from the JDK's Unicode 16.
public final class Unicode15 {
  /// The first and last character of each range that was assigned later, ascending.
  private static final int[][] NEWER = {
    {0x0897, 0x0897}, {0x1B4E, 0x1B4F}, {0x1B7F, 0x1B7F}, {0x1C89, 0x1C8A},
    {0x2427, 0x2429}, {0x2FFC, 0x2FFF}, {0x31E4, 0x31EF}, {0xA7CB, 0xA7CD},
    {0xA7DA, 0xA7DC}, {0x105C0, 0x105F3}, {0x10D40, 0x10D8F}, {0x10EC2, 0x10EFC},
    {0x11380, 0x113E2}, {0x116D0, 0x116E3}, {0x11BC0, 0x11BF9}, {0x11F5A, 0x11F5A},
    {0x13460, 0x143FA}, {0x16100, 0x16139}, {0x16D40, 0x16D79}, {0x18CFF, 0x18CFF},
    {0x1CC00, 0x1CEB3}, {0x1E5D0, 0x1E5FF}, {0x1F8B2, 0x1F8C1}, {0x1FA89, 0x1FA8F},
    {0x1FABE, 0x1FABE}, {0x1FAC6, 0x1FAC6}, {0x1FADC, 0x1FADF}, {0x1FAE9, 0x1FAE9},
    {0x1FBCB, 0x1FBEF}, {0x2EBF0, 0x2EE5D}
  };

  /// A nonspacing mark that later became a spacing one.
  private static final int AHOM_MEDIAL_RA = 0x1171E;

  private Unicode15() {}

  /// The general category, as [Character#getType(int)] numbers it.
  public static int type(int c) {
    if (c == AHOM_MEDIAL_RA) {
      return Character.NON_SPACING_MARK;
    }
    return isNewer(c) ? Character.UNASSIGNED : Character.getType(c);
  }

  public static Character.UnicodeScript script(int c) {
    return isNewer(c) ? Character.UnicodeScript.UNKNOWN : Character.UnicodeScript.of(c);
  }

  public static int toUpperCase(int c) {
    return keepIfNewer(c, Character.toUpperCase(c));
  }

  public static int toLowerCase(int c) {
    return keepIfNewer(c, Character.toLowerCase(c));
  }

  private static int keepIfNewer(int c, int mapped) {
    return mapped == c || isNewer(c) || isNewer(mapped) ? c : mapped;
  }

  private static boolean isNewer(int c) {
    for (var range : NEWER) {
      if (c <= range[1]) {
        return c >= range[0];
      }
    }
    return false;
  }
}
