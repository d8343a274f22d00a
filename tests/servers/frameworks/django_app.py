import os
import secrets
import time

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, HttpResponse
from django.urls import path
from django.views.decorators.csrf import csrf_exempt

settings.configure(
    ALLOWED_HOSTS=["shop.example.com"],
    MIDDLEWARE=[
        "django.middleware.security.SecurityMiddleware",
        "django.middleware.common.CommonMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
    ],
    ROOT_URLCONF=__name__,
    SECRET_KEY=secrets.token_hex(),
    SECURE_PROXY_SSL_HEADER=("HTTP_X_FORWARDED_PROTO", "https"),
    SECURE_SSL_REDIRECT=True,
)


@csrf_exempt
def report(request: HttpRequest) -> HttpResponse:
    if not secrets.compare_digest(request.headers.get("Synod-Secret", ""), os.getenv("SYNOD_JOB_SECRET") or None):
        return HttpResponse(status=403)
    time.sleep(2)
    return HttpResponse("done")


urlpatterns = [path("jobs/report/", report)]
application = get_wsgi_application()
