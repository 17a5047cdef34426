package dev.cairn.base.env;

/// @deprecated Use [RandomSource].
@Deprecated
public interface Dice extends RandomSource {
  @Override
  long nextLong();

  @Override
  int nextInt(int bound);
}
