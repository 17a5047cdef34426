package dev.cairn.coprocessor.time;

/// A week, numbered in one of the eight modes of MySQL's `WEEK`.
///
/// @param year the year that the week counts for
public record Week(int year, int number) {
  /// The mode of ISO 8601.
  public static final int ISO = 3;

  /// The week of `time`, whose month and day are not zero. Only the low three bits of `mode` count.
  public static Week of(DateTime time, long mode) {
    long day = DayNumbers.of(time);
    int year = time.year();
    boolean spansYears = (mode & 2) != 0;
    if (day < firstWeekStart(year, mode)) {
      if (!spansYears) {
        return new Week(year, 0);
      }
      year--;
    } else if (spansYears && day >= firstWeekStart(year + 1, mode)) {
      year++;
    }
    return new Week(year, (int) (day - firstWeekStart(year, mode)) / 7 + 1);
  }

  /// Week 1 is the first with four days in the year or, in modes 0, 2, 5 and 7, with all seven.
  private static long firstWeekStart(int year, long mode) {
    boolean startsOnMonday = (mode & 1) != 0;
    int daysNeeded = startsOnMonday == ((mode & 4) != 0) ? 7 : 4;
    long newYear = DayNumbers.firstOf(year);
    int daysBefore = Math.floorMod(newYear + (startsOnMonday ? 5 : 6), 7);
    return newYear - daysBefore + (7 - daysBefore >= daysNeeded ? 0 : 7);
  }
}
