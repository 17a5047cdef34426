package dev.cairn.it.clients;

/// A request of a transaction that has its primary key in one Region and its other keys in a
/// second. A flush counts as a prewrite.
enum Step {
  LOCK_PRIMARY,
  LOCK_SECONDARY,
  PREWRITE_PRIMARY,
  PREWRITE_SECONDARY,
  COMMIT_PRIMARY,
  COMMIT_SECONDARY
}
