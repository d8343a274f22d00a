"""What only the Python client does with values and sets of locks. tests/clients/value-cases.txt has the rest."""

import asyncio

import pytest
from support import PATIENCE, break_lock, holders, until

from synod_client import InvalidArgument, LockLost, Operation


def test_mistakes_that_would_change_other_keys_are_refused(synod):
    synod.put("k", "1")
    for mistake in (lambda: synod.lock_all("ab"), lambda: synod.delete_prefix(None), lambda: Operation.delete(None)):
        with pytest.raises(InvalidArgument):
            mistake()
    with pytest.raises(InvalidArgument):
        synod.update("k", lambda old: None)
    assert synod.get("k").data == b"1"


def test_a_set_and_a_bound_key_have_no_single_token(synod):
    with synod.lock_all({"a", "b"}) as locks, synod.bind("k") as key:
        assert synod.get("k").revision == key.revision
        for mistake in (lambda: locks.token, lambda: synod.put("other", "", while_held=key)):
            with pytest.raises(InvalidArgument):
                mistake()


def test_the_loss_of_one_lock_cancels_the_task_of_a_set(synod):
    async def main():
        async with synod.lock_all(["a", "b"]):
            break_lock(synod, "b")  # not in a thread, which would keep the locks after the block
            await asyncio.sleep(PATIENCE)

    with pytest.raises(LockLost, match="the lock b was lost"):
        asyncio.run(main())
    assert holders(synod, "a") == 0


def test_binding_a_key_again_changes_it_without_a_gap(synod):
    first = synod.bind("k", "1").acquire()
    with synod.bind("k", "2"):
        first.release()
        [entry] = synod.list_values().entries
        assert (entry.data, entry.version) == (b"2", 2)


def test_a_run_and_the_block_of_a_candidate_fence_and_bind(synod):
    def write(hold):
        assert synod.commit(then=[Operation.put(str(hold.token), "", bound_to=hold)], while_held=hold)

    with synod.candidate("e") as candidate, candidate.leading() as hold:
        write(hold)
    until(lambda: synod.run_due("j", "@every 2s", write))
    assert [entry.bound for entry in synod.list_values().entries if entry.key.isdecimal()] == [True, True]
