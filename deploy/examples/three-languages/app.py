import time

from synod_client import Client

synod = Client()
while True:
    with synod.lock("counter") as hold:
        stored = synod.get("counter")
        count = int(stored.data) + 1 if stored else 1
        synod.put("counter", str(count), while_held=hold)
        print(f"Python counted to {count} with the token {hold.token}", flush=True)
    time.sleep(1)
