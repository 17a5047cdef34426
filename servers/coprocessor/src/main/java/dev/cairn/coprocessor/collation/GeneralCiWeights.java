package dev.cairn.coprocessor.collation;

import java.text.Normalizer;
import java.text.Normalizer.Form;

/// The weights of `utf8mb4_general_ci`. A letter weighs as the capital of its unaccented form, as
/// Unicode 3.0 defined both; every other character of the Basic Multilingual Plane as itself.
final class GeneralCiWeights {
  /// The first and last character of each range that the collation folds. The gaps are other
  /// scripts, and letters that got their capitals after Unicode 3.0.
  private static final int[][] FOLDED = {
    {0x0000, 0x017F}, {0x0181, 0x0199}, {0x019F, 0x0233}, {0x0253, 0x025B}, {0x0260, 0x0260},
    {0x0263, 0x0263}, {0x0268, 0x0269}, {0x026F, 0x026F}, {0x0272, 0x0275}, {0x0280, 0x0280},
    {0x0283, 0x0283}, {0x0288, 0x0288}, {0x028A, 0x028B}, {0x0292, 0x0292}, {0x0345, 0x0345},
    {0x0386, 0x03D6}, {0x03DA, 0x03F2}, {0x0400, 0x0481}, {0x048C, 0x04C4}, {0x04C7, 0x04C8},
    {0x04CB, 0x04CC}, {0x04D0, 0x04F5}, {0x04F8, 0x04F9}, {0x0531, 0x0586}, {0x1E00, 0x1EF9},
    {0x1F00, 0x1FFC}, {0x2170, 0x217F}, {0x24D0, 0x24E9}, {0xFF41, 0xFF5A}
  };

  private static final char[] WEIGHTS = weights();

  private GeneralCiWeights() {}

  /// All supplementary characters are equal.
  static int of(int codePoint) {
    return codePoint < WEIGHTS.length ? WEIGHTS[codePoint] : Utf8.REPLACEMENT;
  }

  private static char[] weights() {
    var weights = new char[Character.MAX_VALUE + 1];
    for (int c = 0; c < weights.length; c++) {
      weights[c] = (char) c;
    }
    for (var range : FOLDED) {
      for (int c = range[0]; c <= range[1]; c++) {
        weights[c] = fold((char) c);
      }
    }
    return weights;
  }

  private static char fold(char c) {
    return switch (c) {
      case 0x00DF -> 'S'; // Sharp s.
      case 0x03F2 -> 0x03A3; // Lunate sigma is a sigma.
      case 0x0419, 0x0439 -> 0x0419; // Cyrillic short i is a letter of its own.
      default -> (char) Unicode15.toUpperCase(withoutAccents(c));
    };
  }

  /// A character that only duplicates another, like a Greek vowel with oxia, keeps its accent.
  private static char withoutAccents(char c) {
    var text = String.valueOf(c);
    return Character.isLetter(c) && Normalizer.isNormalized(text, Form.NFC)
        ? Normalizer.normalize(text, Form.NFD).charAt(0)
        : c;
  }
}
